// Says who takes a decision.
import { get } from "./server.js";

// signIn fills in a field with the name of the login, else with the one given last in this browser.
export async function signIn(field) {
  field.value = localStorage.getItem("name") ?? "";
  const { name } = await get("api/v1/login");
  if (name) field.value = name;
  field.readOnly = Boolean(name);
}
