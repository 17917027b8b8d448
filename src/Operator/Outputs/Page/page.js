// Refreshes the page periodically. Only changed DOM nodes are updated, which preserves the focus, text selection, scroll position and
// expanded sections.
"use strict";

const pause = 5000;
let asked = 0;
let timer;

async function refresh() {
  clearTimeout(timer);
  const number = ++asked;
  const begun = Date.now();
  try {
    if (!document.hidden) {
      const answer = await fetch(location.href, { signal: AbortSignal.timeout(20000) });
      if (!answer.ok) throw new Error(answer.status === 404 ? "this page no longer exists" : `HTTP ${answer.status}`);
      const fresh = new DOMParser().parseFromString(await answer.text(), "text/html");
      if (number !== asked) return;
      document.title = fresh.title;
      const focused = document.activeElement;
      renew(document.body, fresh.body);
      if (focused !== document.activeElement && focused.isConnected) focused.focus({ preventScroll: true });
    }
  } catch (error) {
    if (number !== asked) return;
    const notice = document.getElementById("no-answer");
    notice.textContent ||= `refresh has been failing since ${new Date(begun).toLocaleTimeString()} (${error.message})`;
  }
  // Poll less often if the server responds slowly.
  timer = setTimeout(refresh, Math.max(pause, 10 * (Date.now() - begun)));
}

const keyOf = node => node.nodeType === Node.ELEMENT_NODE ? node.id || node.dataset.key : undefined;

// Updates a node in place to match its new version. Children that have a key are matched by key, regardless of their position.
function renew(old, fresh) {
  if (old.nodeType !== Node.ELEMENT_NODE) {
    if (old.data !== fresh.data) old.data = fresh.data;
    return;
  }

  for (const { name, value } of fresh.attributes) if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  for (const { name } of [...old.attributes]) if (!fresh.hasAttribute(name) && name !== "open") old.removeAttribute(name);

  const wanted = new Set([...fresh.childNodes].map(keyOf).filter(Boolean));
  const keyed = new Map();
  for (const child of [...old.childNodes]) {
    const key = keyOf(child);
    if (key && !wanted.has(key)) child.remove();
    else if (key) keyed.set(key, child);
  }

  let next = old.firstChild;
  for (const child of [...fresh.childNodes]) {
    const key = keyOf(child);
    const same = key ? keyed.get(key) : next && !keyOf(next) && next.nodeName === child.nodeName ? next : undefined;
    if (same === next && same) next = next.nextSibling;
    else old.insertBefore(same ?? document.importNode(child, true), next);
    if (same) renew(same, child);
  }

  while (next) {
    const gone = next;
    next = next.nextSibling;
    gone.remove();
  }
}

// The filter is stored in the URL, so that it survives a reload, can be shared, and works without JavaScript.
const form = document.querySelector("form.filter");
form?.addEventListener("input", () => {
  const words = new URLSearchParams([...new FormData(form)].filter(([, value]) => value));
  history.replaceState(null, "", words.size ? `?${words}` : location.pathname);
  refresh();
});
form?.addEventListener("submit", event => event.preventDefault());

document.addEventListener("visibilitychange", () => document.hidden || refresh());
timer = setTimeout(refresh, pause);
