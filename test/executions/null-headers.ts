/** Lets kafkajs publish headers without a value: it writes them correctly once their length can be taken. */
export function allowNullHeaders(): { readonly mockRestore: () => void } {
  const byteLength = Buffer.byteLength.bind(Buffer);
  return jest
    .spyOn(Buffer, 'byteLength')
    .mockImplementation((text: Parameters<typeof byteLength>[0] | null) => byteLength(text ?? ''));
}
