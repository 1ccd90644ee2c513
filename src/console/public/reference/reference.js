document.documentElement.classList.toggle('dark-mode', matchMedia('(prefers-color-scheme: dark)').matches);

globalThis.SwaggerUIBundle({
  dom_id: '#reference',
  url: 'openapi.json',
  deepLinking: true,
  displayOperationId: true,
  defaultModelExpandDepth: 2,
  defaultModelsExpandDepth: 0,
  // The page is only for reading. A request from it would carry the session of the operator who is signed in.
  supportedSubmitMethods: [],
  validatorUrl: null,
});
