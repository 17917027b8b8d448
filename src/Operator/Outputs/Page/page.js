// Refreshes the page periodically. Only changed DOM nodes are updated, which preserves the focus, text selection, scroll position and
// expanded sections.
"use strict";

const pause = 5000;
const maxPause = 30000;
const timeout = 10000;
let asked = 0;
let timer;

async function refresh() {
  clearTimeout(timer);
  const number = ++asked;
  const begun = Date.now();
  let delay = pause;
  try {
    if (!document.hidden) {
      const answer = await fetch(location.href, { signal: AbortSignal.timeout(timeout) });
      if (!answer.ok && answer.status !== 404) throw new Error(`HTTP ${answer.status}`);
      const fresh = new DOMParser().parseFromString(await answer.text(), "text/html");
      if (number !== asked) return;
      if (!fresh.getElementById("no-answer")) throw new Error("the response is not from the operator");
      document.title = fresh.title;
      const focused = document.activeElement;
      renew(document.body, fresh.body);
      if (focused !== document.activeElement && focused.isConnected) focused.focus({ preventScroll: true });
      // Poll less often if the server responds slowly.
      delay = Math.min(maxPause, Math.max(pause, 10 * (Date.now() - begun)));
    }
  } catch (error) {
    if (number !== asked) return;
    const notice = document.getElementById("no-answer");
    notice.textContent ||= `refresh has been failing since ${new Date(begun).toLocaleTimeString()} (${error.message})`;
  }
  timer = setTimeout(refresh, delay);
}

// Maps a key to each child element. Elements without their own key are counted by tag, so a new banner does not shift a form or a table.
// A section is identified by the start of its title, because the rest contains counts and results that change.
function indexChildren(parent) {
  const counts = new Map();
  return new Map([...parent.children].map(child => {
    const title = child.matches("details") ? child.firstElementChild?.textContent.split(":")[0].replace(/(^| )\d+ /g, " ") : "";
    const name = `${child.nodeName} ${child.id || child.dataset.key || title}`;
    counts.set(name, (counts.get(name) ?? 0) + 1);
    return [`${name} ${counts.get(name)}`, child];
  }));
}

// Updates a node in place to match its new version. Child elements are matched by key, regardless of their position.
function renew(old, fresh) {
  if (old.nodeType !== Node.ELEMENT_NODE) {
    if (old.data !== fresh.data) old.data = fresh.data;
    return;
  }

  for (const { name, value } of fresh.attributes) if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  for (const { name } of [...old.attributes]) if (!fresh.hasAttribute(name) && name !== "open") old.removeAttribute(name);

  const [oldChildren, freshChildren] = [indexChildren(old), indexChildren(fresh)];
  for (const [key, child] of oldChildren) if (!freshChildren.has(key)) child.remove();
  const matches = new Map([...freshChildren].map(([key, child]) => [child, oldChildren.get(key)]));

  let next = old.firstChild;
  for (const child of [...fresh.childNodes]) {
    // Remove surplus text instead of moving an element past it, because a moved element loses the focus.
    while (matches.get(child) && next && next.nodeType !== Node.ELEMENT_NODE) next = removeAndAdvance(next);

    const same = matches.has(child) ? matches.get(child) : next?.nodeType === child.nodeType ? next : undefined;
    if (same === next && same) next = next.nextSibling;
    else old.insertBefore(same ?? document.importNode(child, true), next);
    if (same) renew(same, child);
  }

  while (next) next = removeAndAdvance(next);
}

function removeAndAdvance(node) {
  const next = node.nextSibling;
  node.remove();
  return next;
}

// The filter is stored in the URL, so that it survives a reload, can be shared, and works without JavaScript.
document.addEventListener("input", ({ target: { form } }) => {
  const words = new URLSearchParams([...new FormData(form)].filter(([, value]) => value));
  history.replaceState(null, "", words.size ? `?${words}` : location.pathname);
  refresh();
});
document.addEventListener("submit", event => event.preventDefault());

document.addEventListener("visibilitychange", () => document.hidden || refresh());
timer = setTimeout(refresh, pause);
