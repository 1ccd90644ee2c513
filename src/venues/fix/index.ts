export { startFixAdapter, type FixAdapter } from './fix-adapter';
export { readFixSettings } from './fix-settings';
