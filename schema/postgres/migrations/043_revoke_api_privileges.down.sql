-- The privileges stay revoked.
--
-- Locks: no table.
DROP FUNCTION IF EXISTS {schema}{prefix}postrider_revoke_api_privileges(text[]);
DROP FUNCTION IF EXISTS {schema}{prefix}postrider_api_roles();
