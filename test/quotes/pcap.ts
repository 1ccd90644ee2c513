export interface UdpDatagram {
  readonly destinationPort: number;
  readonly payload: Buffer;
}

const GLOBAL_HEADER_BYTES = 24;
const RECORD_HEADER_BYTES = 16;
/** Little-endian files with microseconds or nanoseconds. */
const PCAP_MAGIC = new Set([0xa1b2c3d4, 0xa1b23c4d]);

/** Reads the UDP payloads of a pcap capture of Ethernet frames with IPv4, in order. */
export function udpPayloads(capture: Buffer): Buffer[] {
  if (!PCAP_MAGIC.has(capture.readUInt32LE(0))) throw new Error('not a little-endian pcap file');
  const payloads: Buffer[] = [];
  let at = GLOBAL_HEADER_BYTES;
  while (at < capture.length) {
    const start = at + RECORD_HEADER_BYTES;
    at = start + capture.readUInt32LE(at + 8);
    payloads.push(udpDatagram(capture.subarray(start, at)).payload);
  }
  return payloads;
}

const BYTE_ORDER_AT = 8;
const LITTLE_ENDIAN = 0x1a2b3c4d;
const ENHANCED_PACKET = 6;
const CAPTURED_BYTES_AT = 20;
const FRAME_AT = 28;

/** Reads the UDP datagrams of a pcapng capture of Ethernet frames with IPv4, in order. */
export function pcapngDatagrams(capture: Buffer): UdpDatagram[] {
  if (capture.readUInt32LE(BYTE_ORDER_AT) !== LITTLE_ENDIAN) {
    throw new Error('not a little-endian pcapng file');
  }
  const datagrams: UdpDatagram[] = [];
  for (let at = 0; at < capture.length; at += capture.readUInt32LE(at + 4)) {
    if (capture.readUInt32LE(at) !== ENHANCED_PACKET) continue;
    const frameAt = at + FRAME_AT;
    const frameBytes = capture.readUInt32LE(at + CAPTURED_BYTES_AT);
    datagrams.push(udpDatagram(capture.subarray(frameAt, frameAt + frameBytes)));
  }
  return datagrams;
}

const ETHERNET_TYPE_AT = 12;
const VLAN = 0x8100;
const VLAN_TAG_BYTES = 4;
const UDP_HEADER_BYTES = 8;

function udpDatagram(frame: Buffer): UdpDatagram {
  let typeAt = ETHERNET_TYPE_AT;
  while (frame.readUInt16BE(typeAt) === VLAN) typeAt += VLAN_TAG_BYTES;
  const ip = typeAt + 2;
  const udp = ip + (frame.readUInt8(ip) & 0x0f) * 4;
  // Frames may be padded, so the payload ends where UDP's own length says.
  const payload = frame.subarray(udp + UDP_HEADER_BYTES, udp + frame.readUInt16BE(udp + 4));
  return { destinationPort: frame.readUInt16BE(udp + 2), payload };
}
