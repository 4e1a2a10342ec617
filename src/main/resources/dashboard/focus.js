/*
 * Keeps the keyboard's focus when an update replaces, hides or disables the focused element, anywhere on the page.
 *
 * The focus moves to the element with the same `data-focus` key or, for a link without a key, the same address. While
 * there is none, it rests on the nearest ancestor that has a `tabindex`, or on the element that the ancestor names in
 * `data-focus-fallback`, a list of selectors in order of preference.
 */

/**
 * @typedef {object} Position
 * @property {HTMLElement} element
 * @property {HTMLElement[]} ancestors nearest first, as they were when the element received the focus
 * @property {HTMLElement} [substitute] has the focus until the element returns or the user continues
 */

/** The topmost first. Each has its own position, which applies again when the layers above it close. */
const LAYERS = ["#ask", "#details", "#run", "body"];

/** @type {Map<Element | null, Position>} */
const positions = new Map();
let usesKeyboard = false;

/** @param {Element} element */
const layerOf = (element) => element.closest(LAYERS.join());

/** @param {Element} element */
const keyOf = (element) => element.getAttribute("data-focus") ?? element.getAttribute("href");

/** @param {Element} element */
const isUsable = (element) => element.checkVisibility() && !element.matches(":disabled");

/**
 * @param {ParentNode} parent
 * @param {string[]} selectors
 */
function usable(parent, selectors) {
  const matches = selectors.flatMap((selector) => [...parent.querySelectorAll(selector)]);
  return /** @type {HTMLElement[]} */ (matches.filter(isUsable));
}

/** Call once. */
export function keepFocus() {
  document.addEventListener("focusin", noteFocus);
  document.addEventListener("focusout", ({ target }) => queueMicrotask(() => forgetIfLeft(target)));
  for (const input of ["keydown", "pointerdown"]) document.addEventListener(input, noteInput, true);
  const changes = { subtree: true, childList: true, attributeFilter: ["hidden", "disabled", "open"] };
  new MutationObserver(restore).observe(document.body, changes);
}

/** @param {Event} input */
function noteInput({ type }) {
  usesKeyboard = type === "keydown";
  remember(document.activeElement);
}

/** Call before a redraw, because an inactive window receives no focus events. */
export function noteFocus() {
  const active = document.activeElement;
  const position = active && positions.get(layerOf(active));
  if (active !== position?.element && active !== position?.substitute) remember(active);
}

/** @param {Element | null} element */
function remember(element) {
  if (!(element instanceof HTMLElement) || element === document.body) return;
  const ancestors = [];
  for (let parent = element.parentElement; parent; parent = parent.parentElement) ancestors.push(parent);
  positions.set(layerOf(element), { element, ancestors });
}

/**
 * An element that is still usable has lost the focus through the user, for example by a click on the background.
 * @param {EventTarget | null} target
 */
function forgetIfLeft(target) {
  if (target instanceof HTMLElement && isUsable(target) && document.activeElement === document.body) {
    positions.delete(layerOf(target));
  }
}

function restore() {
  noteFocus();
  if (positions.size === 0) return;
  const position = positions.get(usable(document, LAYERS)[0]);
  if (!position) return;
  const active = document.activeElement ?? document.body;
  const isLost = active === document.body || !isUsable(active);
  if (!isLost && active !== position.substitute) return;
  const successor = successorOf(position);
  if (successor) {
    successor.focus({ preventScroll: true });
    remember(successor);
  } else if (isLost) {
    position.substitute = substituteFor(position);
    position.substitute?.focus({ preventScroll: true });
  }
}

/** @param {Position} position */
function successorOf({ element, ancestors }) {
  if (isUsable(element)) return element;
  const key = keyOf(element);
  const container = ancestors.find((ancestor) => ancestor.isConnected);
  if (!key || !container) return undefined;
  return usable(container, [`[data-focus="${CSS.escape(key)}"]`, `[href="${CSS.escape(key)}"]`])[0];
}

/** @param {Position} position */
function substituteFor({ ancestors }) {
  for (const ancestor of ancestors.filter(isUsable)) {
    const [named] = usable(ancestor, ancestor.dataset.focusFallback?.split(",") ?? []);
    if (named) return named;
    if (ancestor.hasAttribute("tabindex")) return ancestor;
  }
  return undefined;
}

/** The focused element, also if the current redraw has just hidden it, which removes its focus at once. */
export function focusedElement() {
  if (document.activeElement !== document.body) return document.activeElement;
  return positions.get(document.body)?.element ?? null;
}

/**
 * Like replaceChildren, but never detaches the child that has the focus, which a screen reader would announce again.
 * @param {Element} parent
 * @param {Element[]} children
 */
export function arrangeChildren(parent, children) {
  const place = children.findIndex((child) => child.parentNode === parent && child.contains(focusedElement()));
  if (place < 0) {
    parent.replaceChildren(...children);
    return;
  }
  const focused = children[place];
  const { top, bottom } = focused.getBoundingClientRect();
  const staysInView = usesKeyboard && bottom > 0 && top < innerHeight;
  for (const child of [...parent.children]) {
    if (child !== focused) child.remove();
  }
  focused.before(...children.slice(0, place));
  focused.after(...children.slice(place + 1));
  if (staysInView) focused.scrollIntoView({ block: "nearest" });
}
