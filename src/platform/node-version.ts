/** The oldest version of Node.js that still gets security fixes. */
const SUPPORTED_MAJOR = 22;

/** Returns the warning with which a process starts on this version, if any. */
export function nodeVersionWarning(version: string): string | undefined {
  if (Number.parseInt(version, 10) >= SUPPORTED_MAJOR) return undefined;
  return `Node.js ${version} no longer gets security fixes; use Node.js 22 or 24 in production`;
}
