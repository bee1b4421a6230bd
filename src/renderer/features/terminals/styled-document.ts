/**
 * A document for xterm, which writes style elements and style attributes. The Content Security Policy forbids both. Instead of
 * relaxing it, this puts the same rules into a constructed stylesheet and `element.style`, which only the page's own scripts can
 * do.
 */
export function styledDocument(page: Document): Document {
  HTMLSpanElement.prototype.setAttribute = setAttribute;
  const createElement = (name: string) => {
    const element = page.createElement(name);
    // xterm creates style elements from several documents, but always appends them to one of these divs.
    if (name === 'div') element.appendChild = appendChild;
    return element;
  };
  return new Proxy(page, {
    get: (target, key) => {
      if (key === 'createElement') return createElement;
      const value: unknown = Reflect.get(target, key, target);
      return typeof value === 'function' ? value.bind(target) : value;
    },
  });
}

function appendChild<T extends Node>(this: HTMLElement, child: T): T {
  if (child instanceof HTMLStyleElement) adoptStyle(child);
  else Node.prototype.appendChild.call(this, child);
  return child;
}

/** Keeps a style element out of the page, and mirrors its text in a constructed stylesheet until it is removed. */
function adoptStyle(element: HTMLStyleElement): void {
  const page = element.ownerDocument;
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(element.textContent);
  page.adoptedStyleSheets.push(sheet);
  Object.defineProperty(element, 'textContent', {
    set: (rules: string) => {
      sheet.replaceSync(rules);
    },
  });
  element.remove = () => {
    const at = page.adoptedStyleSheets.indexOf(sheet);
    if (at >= 0) page.adoptedStyleSheets.splice(at, 1);
  };
}

/** xterm sets colors outside the palette as a style attribute, on spans created with the real document. */
function setAttribute(this: HTMLElement, name: string, value: string): void {
  if (name === 'style') this.style.cssText = value;
  else Element.prototype.setAttribute.call(this, name, value);
}
