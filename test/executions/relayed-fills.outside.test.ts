import { relayThroughFaults } from './relayed-fills';

relayThroughFaults(['SIGSTOP', 'SIGTERM', 'SIGKILL'], 1);
