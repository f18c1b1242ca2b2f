// Builds and updates the page. A string always becomes a text node or an attribute value, never markup.

// h('td.number.muted', {title: 'x'}, children...). The attributes are optional; false and null are left out.
export function h(selector, ...children) {
  const [tag, ...classes] = selector.split('.');
  const element = document.createElement(tag);
  if (classes.length) element.setAttribute('class', classes.join(' '));
  const isPresent = value => value != null && value !== false;
  if (children[0]?.constructor === Object) {
    for (const [name, value] of Object.entries(children.shift())) {
      if (isPresent(value)) setAttribute(element, name, value === true ? '' : value);
    }
  }
  for (const child of children.flat(Infinity).filter(isPresent)) element.append(child);
  return element;
}

// The content security policy allows styles through the CSSOM only.
function setAttribute(element, name, value) {
  if (name === 'style') element.style.cssText = value;
  else element.setAttribute(name, value);
}

// Changes only what differs, so that focus, selection and scroll positions survive a refresh. An element with a
// `model` draws its own content.
export function patch(parent, children) {
  const wanted = children.flat(Infinity).filter(Boolean);
  wanted.forEach((fresh, i) => {
    const old = parent.childNodes[i];
    if (!old) parent.append(fresh);
    else if (old.nodeName !== fresh.nodeName) old.replaceWith(fresh);
    else if ('model' in fresh) old.model = fresh.model;
    else if (old.nodeType === Node.TEXT_NODE) {
      if (old.data !== fresh.data) old.data = fresh.data;
    } else {
      for (const {name} of [...old.attributes]) if (!fresh.hasAttribute(name)) old.removeAttribute(name);
      for (const {name, value} of fresh.attributes) {
        if (old.getAttribute(name) !== value) setAttribute(old, name, value);
      }
      patch(old, [...fresh.childNodes]);
    }
  });
  while (parent.childNodes.length > wanted.length) parent.lastChild.remove();
}
