import { importInstruments } from '../../src/db/trading/instruments';
import { anInstrument, FULL } from '../money/funded-account';
import { TESTER } from '../support/author';
import { api } from './played-venues';

const STOPS = { ...FULL, stopOrders: 'stop stop_limit' };

export function importDeskInstruments(): Promise<unknown> {
  return importInstruments(
    api.pool,
    [
      anInstrument('ACME', STOPS),
      anInstrument('LOTS', { ...STOPS, lotSize: '10', minQuantity: '10' }),
      anInstrument('COIN', { ...STOPS, settlement: 'spot' }),
      anInstrument('CFD', { ...STOPS, settlement: 'profit' }),
    ],
    TESTER,
  );
}
