import { testGeneratedRequests } from '../api/api-contract';

testGeneratedRequests(50);
