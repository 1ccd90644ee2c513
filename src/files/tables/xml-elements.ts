import { Parser } from 'saxen';
import { decodeText } from './decode-text';

/** An element of XML. Names have no namespace prefix. */
export interface XmlElement {
  readonly name: string;
  readonly attributes: Readonly<Record<string, string>>;
  readonly children: XmlElement[];
  text: string;
}

/** Maximum size of a wanted element, and of any tag or text outside of one. */
const MAX_ELEMENT_CHARACTERS = 2_000_000;

/**
 * Reads the wanted elements of a document in UTF-8 or UTF-16, some at a time.
 * @param wanted their name after that of their parent, such as `sheetData/row`
 * @throws if the document isn't well-formed
 */
export async function* xmlElements(
  bytes: AsyncIterable<Uint8Array>,
  wanted: string,
): AsyncGenerator<XmlElement[]> {
  const outer: string[] = [];
  const open: XmlElement[] = [];
  const complete: XmlElement[] = [];
  let heldCharacters = 0;
  const addText = (text: string): void => {
    const element = open.at(-1);
    if (element !== undefined) element.text += text;
  };
  const parser = new Parser()
    .on('openTag', (tag, written, decode) => {
      const name = localName(tag);
      if (open.length === 0 && `${outer.at(-1)}/${name}` !== wanted) {
        outer.push(name);
        return;
      }
      const element = { name, attributes: attributesOf(written(), decode), children: [], text: '' };
      open.at(-1)?.children.push(element);
      open.push(element);
    })
    .on('closeTag', () => {
      const element = open.pop();
      if (open.length > 0) return;
      heldCharacters = 0;
      if (element === undefined) outer.pop();
      else complete.push(element);
    })
    .on('text', (text, decode) => {
      addText(decode(text));
    })
    .on('cdata', addText);
  for await (const text of decodeText(bytes)) {
    heldCharacters += text.length;
    if (heldCharacters > MAX_ELEMENT_CHARACTERS) throw new Error('a row is too long');
    parser.write(text);
    yield complete.splice(0);
  }
  parser.end();
}

function attributesOf(
  written: Record<string, string>,
  decode: (text: string) => string,
): Record<string, string> {
  const attributes: Record<string, string> = {};
  for (const name of Object.keys(written)) attributes[localName(name)] = decode(written[name] ?? '');
  return attributes;
}

function localName(name: string): string {
  return name.slice(name.indexOf(':') + 1);
}
