// The page that explains a search for an address or a name.
import { live } from "./live.js";

live();
