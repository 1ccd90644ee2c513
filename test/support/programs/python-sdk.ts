import { pythonPackage } from './python-package';

/** The PYTHONPATH for Temporal's Python SDK. */
export const pythonSdk = pythonPackage("Temporal's Python SDK", 'temporalio', '1.39.0');
