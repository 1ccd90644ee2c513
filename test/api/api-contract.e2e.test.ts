import { testGeneratedRequests } from './api-contract';

testGeneratedRequests(2);
