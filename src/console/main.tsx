import '@fontsource-variable/inter';
import './styles/index.css';
import { CSPProvider } from '@base-ui/react/csp-provider';
import { QueryCache, QueryClient, QueryClientProvider } from '@tanstack/react-query';
import { StrictMode } from 'react';
import { createRoot } from 'react-dom/client';
import { recordFailure } from './api/api';
import { App } from './frame/app';

const root = document.querySelector('#root');
if (root === null) throw new Error('index.html has no #root');
const client = new QueryClient({
  defaultOptions: {
    queries: {
      // The API's client repeats requests itself.
      retry: false,
      // What one page has just read, the next one need not ask for again.
      staleTime: 1_000,
    },
  },
  queryCache: new QueryCache({
    onError: (error, query) => {
      recordFailure(client, query, error);
    },
  }),
});
createRoot(root).render(
  <StrictMode>
    <CSPProvider disableStyleElements>
      <QueryClientProvider client={client}>
        <App />
      </QueryClientProvider>
    </CSPProvider>
  </StrictMode>,
);
