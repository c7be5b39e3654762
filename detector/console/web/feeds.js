// The threat feeds.
import { live } from "./live.js";

live();
