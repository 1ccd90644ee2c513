import { createServer, type Server, type Socket } from 'node:net';

/** The fields of a message, by tag. This venue uses no repeating groups. */
export type Fields = Readonly<Record<number, string | undefined>>;

export const COMP_IDS = { venue: 'RUDE', client: 'TEKIL' } as const;

const SOH = '\u0001';
const MESSAGE_END = new RegExp(`(?<=${SOH}10=\\d{3}${SOH})`);
const COMPLETE = new RegExp(`${SOH}10=\\d{3}${SOH}$`);
const SESSION_TYPES = new Set(['0', '1', '2', '4', '5', 'A']);

export function fixTime(iso = new Date().toISOString()): string {
  return iso.replaceAll('-', '').replace('T', '-').replace('Z', '');
}

/** The acceptor of one FIX 4.4 session, with sequence numbers, resends and gap fills. */
export class FixSession {
  readonly server: Server;
  loggedOnAt = 0;
  /** True once an order has come on this connection, so that a resend can't be outstanding. */
  isCaughtUp = false;
  /** True if it answers the next logon with a reset of the numbers, without being asked. */
  resetsAtLogon = false;
  readonly #onMessage: (message: Fields) => void;
  /** Everything that was sent, or would have been if the line had been up. The first has the number 1. */
  #sent: { readonly type: string; readonly fields: Fields; readonly at: string }[] = [];
  #expected = 1;
  /** The number of the message that revealed the gap for which a resend was requested. */
  #gapEnd = 0;
  #line: Socket | undefined;

  constructor(onMessage: (message: Fields) => void) {
    this.#onMessage = onMessage;
    this.server = createServer({ noDelay: true }, (socket) => {
      let rest = '';
      socket.setEncoding('latin1').on('error', () => socket.destroy());
      socket.on('data', (chunk: string) => {
        const texts = (rest + chunk).split(MESSAGE_END);
        rest = COMPLETE.test(texts.at(-1)!) ? '' : texts.pop()!;
        for (const text of texts) this.#receive(socket, parse(text));
      });
    });
  }

  send(type: string, fields: Fields): void {
    this.#sent.push({ type, fields, at: fixTime() });
    this.#write(type, { 34: String(this.#sent.length) }, fields);
  }

  /** Leaves out a message, and moves the other side past it with a SequenceReset that is no gap fill. */
  skip(): void {
    this.#sent.push({ type: '4', fields: {}, at: fixTime() });
    this.send('4', { 36: String(this.#sent.length + 2), 123: 'N' });
  }

  /** Closes the connection without a Logout. */
  cut(): void {
    this.isCaughtUp = false;
    this.#line?.destroy();
    this.#line = undefined;
  }

  #receive(socket: Socket, message: Fields): void {
    if (message[35] === 'A' && this.resetsAtLogon) {
      this.resetsAtLogon = false;
      this.#logOn(socket, { ...message, 141: 'Y' });
      return;
    }
    if (message[35] === 'A') this.#logOn(socket, message);
    if (socket !== this.#line) return;
    const number = Number(message[34]);
    if (message[35] === '2') this.#resend(Number(message[7]), Number(message[16]));
    if (number === this.#expected) this.#process(message);
    else if (number > this.#expected) this.#requestResend(number);
    else if (message[43] !== 'Y') {
      this.#logOut(`MsgSeqNum too low, expecting ${this.#expected} but received ${number}`);
    }
  }

  #process(message: Fields): void {
    const type = message[35] ?? '';
    this.#expected = type === '4' ? Number(message[36]) : this.#expected + 1;
    if (type === '0' || type === '1') this.send('0', { 112: message[112] });
    if (type === '5') this.#logOut();
    if (type === 'D') this.isCaughtUp = true;
    if (!SESSION_TYPES.has(type)) this.#onMessage(message);
  }

  #logOn(socket: Socket, logon: Fields): void {
    this.cut();
    this.#line = socket;
    this.#gapEnd = 0;
    this.loggedOnAt = performance.now();
    if (logon[141] === 'Y') [this.#sent, this.#expected] = [[], 1];
    if (Number(logon[34]) >= this.#expected) this.send('A', { 98: '0', 108: logon[108], 141: logon[141] });
  }

  #logOut(text?: string): void {
    this.send('5', { 58: text });
    this.#line?.end();
    this.#line = undefined;
  }

  /** The request has no end, so the messages behind the gap needn't be kept. */
  #requestResend(number: number): void {
    if (this.#expected <= this.#gapEnd) return;
    this.#gapEnd = number;
    this.send('2', { 7: String(this.#expected), 16: '0' });
  }

  #resend(first: number, last: number): void {
    const wanted = this.#sent.slice(first - 1, last === 0 ? undefined : last);
    for (const [index, { type, fields, at }] of wanted.entries()) {
      const header = { 34: String(first + index), 43: 'Y', 122: at };
      if (SESSION_TYPES.has(type)) this.#write('4', header, { 36: String(first + index + 1), 123: 'Y' });
      else this.#write(type, header, fields);
    }
  }

  #write(type: string, header: Fields, { 97: possResend, ...fields }: Fields): void {
    if (this.#line?.writable !== true) return;
    const rest = { ...header, 49: COMP_IDS.venue, 52: fixTime(), 56: COMP_IDS.client, 97: possResend };
    const body = [{ 35: type }, rest, fields].map(format).join('');
    const text = format({ 8: 'FIX.4.4', 9: String(body.length) }) + body;
    const checksum = Buffer.from(text, 'latin1').reduce((sum, byte) => sum + byte, 0) % 256;
    this.#line.write(text + format({ 10: String(checksum).padStart(3, '0') }), 'latin1');
  }
}

function format(fields: Fields): string {
  return Object.entries(fields)
    .map(([tag, value]) => (value === undefined ? '' : `${tag}=${value}${SOH}`))
    .join('');
}

function parse(text: string): Fields {
  return Object.fromEntries(text.split(SOH).map((field) => field.split(/=(.*)/s, 2))) as Fields;
}
