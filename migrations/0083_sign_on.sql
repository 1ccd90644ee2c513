-- People who sign on with OpenID Connect.

-- Up Migration
