// Keeps a page up to date and shows times in the reader's zone. Every page works without it.

const main = /** @type {HTMLElement} */ (document.querySelector('main'));
const live = document.getElementById('live');
// Only this server's own answers are parsed.
const policy = Reflect.get(window, 'trustedTypes')?.createPolicy('page', { createHTML: String });

/** @type {EventSource | undefined} */
let events;
let timer = 0;
let queued = false;
let submitted = false;
let readAt = new Date();

/** @param {Date} at */
function clock(at) {
  const today = at.toDateString() === new Date().toDateString();
  return at.toLocaleString([], { dateStyle: today ? undefined : 'medium', timeStyle: 'medium' });
}

/** @param {Element} root */
function localise(root) {
  for (const time of root.querySelectorAll('time')) {
    if (time.className === 'clock') time.textContent = clock(new Date(time.dateTime));
    const copied = { className: 'copied', ariaHidden: 'true', textContent: ` (${time.title})` };
    time.append(Object.assign(document.createElement('span'), copied));
  }
}

/** @param {Node} node */
const kind = (node) =>
  node.nodeName + (node instanceof Element ? node.id + node.getAttribute('action') : '');

/**
 * Makes `old` say what `fresh` does. Nodes that stay are not moved, so they keep their focus,
 * their fold and what was typed.
 * @param {Node} old
 * @param {Node} fresh
 */
function update(old, fresh) {
  if (!(old instanceof Element && fresh instanceof Element)) {
    if (old.nodeValue !== fresh.nodeValue) old.nodeValue = fresh.nodeValue;
    return;
  }
  for (const name of old.getAttributeNames()) {
    if (name !== 'open' && !fresh.hasAttribute(name)) old.removeAttribute(name);
  }
  for (const { name, value } of fresh.attributes) {
    if (name !== 'open' && old.getAttribute(name) !== value) old.setAttribute(name, value);
  }
  const left = [...old.childNodes];
  for (const child of [...fresh.childNodes]) {
    // Only a node with an id is looked for beyond the next one that has an id.
    const named = child instanceof Element && child.id;
    const at = left.findIndex(
      (one) =>
        kind(one) === kind(child) ||
        (!named && one instanceof Element && (one.id || child instanceof Text)),
    );
    if (at < 0 || kind(left[at]) !== kind(child)) {
      old.insertBefore(child, left[0] ?? null);
      continue;
    }
    for (const gone of left.splice(0, at)) gone.remove();
    update(left.splice(0, 1)[0], child);
  }
  for (const gone of left) gone.remove();
}

/**
 * Whether a form would come to stand for more than the person has read.
 * @param {HTMLFormElement} fresh
 */
function grows(fresh) {
  const old = main.querySelector(`form[action="${fresh.getAttribute('action')}"]`);
  if (!old) return false;
  const had = new Set([...old.querySelectorAll('input')].map((one) => one.name + one.value));
  const gained = [...fresh.querySelectorAll('input')].filter(
    (one) => !had.has(one.name + one.value),
  );
  // A new failure is shown at once, but approving does not yet count it as seen.
  const approves = old.matches('[action$="/approve"]');
  for (const one of gained) if (approves && one.name === 'failure') one.remove();
  const binding = old.closest('details:not([open])')
    ? /epoch/
    : /epoch|chosen|machine|release|failure|material/;
  return gained.some((one) => one.isConnected && binding.test(one.name));
}

/** @param {string} text */
function say(text) {
  if (!live || live.textContent === text) return;
  live.textContent = text;
  live.className = text === 'Live' ? 'tag good' : 'tag bad';
}

async function read() {
  queued = false;
  try {
    const headers = { 'Bronzeward-Renew': 'true' };
    const answer = await fetch(location.href, { headers, signal: AbortSignal.timeout(10_000) });
    if (answer.status === 401) return say('Signed out: reload');
    const text = await answer.text();
    const page = new DOMParser().parseFromString(policy?.createHTML(text) ?? text, 'text/html');
    const fresh = page.querySelector('main');
    if (!answer.ok || answer.redirected || !fresh) throw new Error('not this page');
    if (submitted) return;
    if ([...fresh.querySelectorAll('form')].some(grows)) return say('Out of date: reload');
    localise(fresh);
    update(main, fresh);
    readAt = new Date();
    follow();
  } catch {
    say(`Not live since ${clock(readAt)}`);
    after(2);
  }
}

/** One tab asks at a time, because the answer may renew the cookie that all of them share. */
function refresh() {
  if (document.hidden) events?.close();
  if (document.hidden || queued) return;
  queued = true;
  navigator.locks.request('bronzeward', read);
}

/** @param {number} seconds */
function after(seconds) {
  clearTimeout(timer);
  timer = window.setTimeout(refresh, seconds * 1000);
}

function follow() {
  say('Live');
  after(Number(main.dataset.every ?? 15));
  const path = main.dataset.events;
  if (path && events?.url.endsWith(path) && events.readyState !== EventSource.CLOSED) return;
  events?.close();
  if (!path) return;
  events = new EventSource(path);
  events.onmessage = refresh;
  events.onerror = () => {
    events?.close();
    after(1);
  };
}

localise(main);
if (main.dataset.every) {
  follow();
  for (const event of ['visibilitychange', 'online', 'offline']) addEventListener(event, refresh);
  // A second click must send the key of the first.
  addEventListener('submit', () => (submitted = true));
  addEventListener('pageshow', (event) => event.persisted && location.reload());
}
