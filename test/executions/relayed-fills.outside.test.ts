import { relayThroughFaults } from './relayed-fills';

relayThroughFaults(['SIGKILL'], 1);
