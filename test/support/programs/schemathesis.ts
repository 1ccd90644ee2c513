import { pythonPackage } from './python-package';

/** The PYTHONPATH for Schemathesis. Its program is in `bin`. */
export const schemathesis = pythonPackage('Schemathesis', 'schemathesis', '4.32.5');
