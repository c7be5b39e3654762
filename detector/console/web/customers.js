// The lists of customers.
import { live } from "./live.js";
import { showNames } from "./names.js";

live(showNames);
