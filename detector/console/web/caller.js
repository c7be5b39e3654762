// The first page of a support login.
import { live } from "./live.js";

live();
