globalThis.SwaggerUIBundle({
  dom_id: '#reference',
  url: 'openapi.json',
  deepLinking: true,
  displayOperationId: true,
  defaultModelExpandDepth: 3,
  defaultModelsExpandDepth: 0,
  // The page is only for reading. A request from it would carry the session of the operator who is signed in.
  supportedSubmitMethods: [],
  validatorUrl: null,
});
