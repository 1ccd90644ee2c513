import { relayThroughFaults } from '../executions/relayed-fills';

relayThroughFaults(['SIGKILL', 'SIGSTOP', 'SIGTERM', 'SIGKILL'], 5);
