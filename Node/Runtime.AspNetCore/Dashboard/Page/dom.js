// Builds and updates the page. Data only ever becomes a text node or the value of an attribute, never markup.

const svgTags = new Set(["svg", "polyline", "polygon"]);
const isContent = (value) => value !== null && value !== undefined && value !== false;

// A character that changes the direction of text is shown by its code, or a payload could display as another one.
export const visible = (text) => text.replace(/[\u202a-\u202e\u2066-\u2069]/g, (mark) => `<U+${mark.charCodeAt(0).toString(16).toUpperCase()}>`);

export function h(tag, attributes, ...children) {
  const element = svgTags.has(tag) ? document.createElementNS("http://www.w3.org/2000/svg", tag) : document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (isContent(value)) element.setAttribute(name, value);
  }
  element.append(...children.flat(Infinity).filter(isContent).map((child) => (typeof child === "string" ? visible(child) : child)));
  return element;
}

// Elements with different keys never stand in for each other, so a focused button cannot turn into another action.
function byKey(parent) {
  let position = 0;
  return new Map([...parent.childNodes].map((node) => [`${node.nodeName} ${node.dataset?.key ?? `#${position++}`}`, node]));
}

// Gives `shown` the children of `wanted`. It keeps the nodes that exist, and with them focus, selection and a screen reader's place.
export function patch(shown, wanted) {
  const [before, after] = [byKey(shown), byKey(wanted)];
  for (const [key, node] of before) {
    if (!after.has(key)) node.remove();
  }
  let next = shown.firstChild;
  for (const [key, node] of after) {
    const old = before.get(key);
    if (old === next) next = next.nextSibling;
    else shown.insertBefore(old ?? node, next);
    if (old && !old.isEqualNode(node)) update(old, node);
  }
}

function update(old, node) {
  if (old instanceof Text) {
    old.data = node.data;
    return;
  }
  for (const name of old.getAttributeNames()) {
    if (!node.hasAttribute(name)) old.removeAttribute(name);
  }
  for (const { name, value } of node.attributes) old.setAttribute(name, value);
  if (old.type === "checkbox") old.checked = node.checked;
  patch(old, node);
}
