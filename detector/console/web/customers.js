// The lists of customers.
import { live } from "./live.js";

live();
