import { BOOKS_CASES } from './books-cases';
import { CLIENT_CASES } from './client-cases';
import type { Cases } from './scene';
import { TRADING_CASES } from './trading-cases';

export const CASES: Cases = { ...BOOKS_CASES, ...TRADING_CASES, ...CLIENT_CASES };

export const DIALOGS = Object.values(CASES).flat();
