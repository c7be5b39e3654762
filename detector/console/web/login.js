// The login page. It stands at the URL of the page that was asked for, so a reload leads there.
// It imports nothing, because the other scripts need a login.
const form = document.getElementById("log-in");
const { username, password } = form.elements;
const button = form.querySelector("button");
const problem = form.querySelector("[role=alert]");

// logIn returns why it has failed, "" if it has not.
async function logIn() {
  const headers = { "Content-Type": "application/json", "X-Requested-With": "console" };
  const body = JSON.stringify({ name: username.value.trim(), password: password.value });
  const answer = await fetch(form.action, { method: "POST", headers, body });
  if (answer.ok) return "";
  const isFromProxy = !answer.headers.get("Content-Type")?.startsWith("text/plain");
  if (isFromProxy) throw new Error(answer.statusText);
  const why = await answer.text();
  return `${why.trim()}.`;
}

form.addEventListener("submit", async (event) => {
  event.preventDefault();
  problem.textContent = "";
  button.disabled = true;
  const why = await logIn().catch(() => "FlowHound is not responding.");
  if (!why) {
    location.reload();
    return;
  }
  problem.textContent = why;
  button.disabled = false;
  password.focus();
  password.select();
});
