/** The Temporal UI reads a workflow's summary and details as Markdown. Even a symbol can be markup there, such as `A._B_`. */

/** Shows any text as code. Backticks and line breaks would end that, so they become spaces. */
export function markdownCode(text: string): string {
  return `\`${text.replaceAll(/[`\s]+/g, ' ')}\``;
}

/** A link to an address whose parts are URL-encoded. That encoding leaves characters which would end the link. */
export function markdownLink(label: string, url: string): string {
  const target = url.replaceAll(/[()']/g, (character) => `%${character.charCodeAt(0).toString(16)}`);
  return `[${label}](${target})`;
}
