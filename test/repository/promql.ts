export interface Selector {
  readonly metric: string;
  /** The labels that it matches, e.g. `type` in `a_total{type="FILL"}`. */
  readonly labels: readonly string[];
}

export interface UsedNames {
  readonly selectors: readonly Selector[];
  /** The labels in `by`, `without`, `on`, `ignoring` and `group_left`. */
  readonly groupings: readonly string[];
}

const TOKEN = /"(?:[^"\\]|\\.)*"|\$\w+|\d[\w.]*|[a-zA-Z_:][\w:]*|[^\s]/g;
const NAME = /^[a-zA-Z_:]/;
const WITH_LABEL_LIST = new Set(['by', 'without', 'on', 'ignoring', 'group_left', 'group_right']);
const OPERATORS = new Set(['and', 'or', 'unless', 'offset', 'bool']);

/**
 * Finds the metrics and labels in a valid PromQL expression. A name is a metric unless it is an operator, a function or
 * an aggregation.
 */
export function namesUsedBy(expression: string): UsedNames {
  const tokens = expression.match(TOKEN) ?? [];
  const selectors: Selector[] = [];
  const groupings: string[] = [];
  for (let at = 0; at < tokens.length; at += 1) {
    const token = tokens[at]!;
    if (token === '{') throw new Error(`a selector has no metric name: ${expression}`);
    if (!NAME.test(token) || OPERATORS.has(token)) continue;
    const list = listAfter(tokens, at);
    if (WITH_LABEL_LIST.has(token)) groupings.push(...list.filter((each) => NAME.test(each)));
    else if (isCall(tokens, at)) continue;
    else selectors.push({ metric: token, labels: list.filter((each) => NAME.test(each)) });
    if (list.length > 0) at += list.length + 2;
  }
  return { selectors, groupings };
}

/** An aggregation may have its labels before the parenthesis: `sum by (job) (up)`. */
function isCall(tokens: readonly string[], at: number): boolean {
  return ['(', 'by', 'without'].includes(tokens[at + 1] ?? '');
}

/** Returns the tokens inside the braces or parentheses that follow this token. */
function listAfter(tokens: readonly string[], at: number): readonly string[] {
  const close = { '{': '}', '(': ')' }[tokens[at + 1] ?? ''];
  return close === undefined ? [] : tokens.slice(at + 2, tokens.indexOf(close, at));
}
