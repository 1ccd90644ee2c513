/** BodyLength, CheckSum, PossDupFlag, SendingTime, PossResend, OrigSendingTime and LastMsgSeqNumProcessed. */
const CHANGED_BY_RESEND = /^(9|10|43|52|97|122|369)=/;

/**
 * True if a message and a later one of its order are stored. After a crash the venue resends both, and the earlier one would
 * contradict the order's state. The latest one is read again, because only some of its reports may be stored.
 * @param stored the readable texts of the order's messages, the oldest first
 */
export function isSuperseded(message: string, stored: readonly string[]): boolean {
  const [number, content] = [numberOf(message), contentOf(message)];
  const index = stored.findIndex((each) => numberOf(each) === number && contentOf(each) === content);
  return index >= 0 && stored.slice(index).some((each) => numberOf(each) > number);
}

function numberOf(message: string): number {
  return Number(/\|34=(\d+)\|/.exec(message)?.[1]);
}

function contentOf(message: string): string {
  const fields = message.split('|').filter((field) => !CHANGED_BY_RESEND.test(field));
  return fields.toSorted().join('|');
}
