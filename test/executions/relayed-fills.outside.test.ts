// runs: waiting
import { relayThroughFaults } from './relayed-fills';

relayThroughFaults(['SIGKILL'], 1);
