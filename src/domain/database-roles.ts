/** Decides which users of a PostgreSQL server belong to an installation. Roles are server-wide, so each is named after its database. */
import { nounFor } from './noun-for';

export const ROLE_KINDS = ['service', 'adapter', 'analyst', 'guest'] as const;
export type RoleKind = (typeof ROLE_KINDS)[number];

/** Matches the roles of all installations. Up to 0.10.0, they shared `tekil_service` and `tekil_analyst`. */
export const ROLE_NAME = `^tekil_((service|analyst)$|(${ROLE_KINDS.join('|')})_of_)`;

/** One of Tekil's roles, of any installation. */
export interface Role {
  readonly name: string;
  /** The existing database that it is named after. */
  readonly database: string | undefined;
  readonly hasRightsHere: boolean;
  /** The other databases in which it has rights. */
  readonly elsewhere: readonly string[];
}

/** Any other role of the server, except superusers and those with the owner's rights. */
export interface User {
  readonly name: string;
  readonly canLogIn: boolean;
  /** Tekil's roles that it is a member of, also through another role. */
  readonly roles: readonly string[];
  readonly ownsJournal: boolean;
  /** True if it owns another database, or something in one. */
  readonly ownsElsewhere: boolean;
  /** True if it has rights in this database, or may replicate, monitor or read the whole server. */
  readonly hasBusinessHere: boolean;
  /** The other databases to which Tekil's processes are connected as this user. */
  readonly worksIn: readonly string[];
}

export interface Server {
  readonly own: Readonly<Record<RoleKind, string>>;
  readonly roles: readonly Role[];
  readonly users: readonly User[];
  /** True if every user may connect to this database, which is PostgreSQL's default. */
  readonly isOpen: boolean;
  /** True if the database has no tables yet. */
  readonly isNew: boolean;
}

/** The user in one of the settings' URLs. */
export interface NamedUser {
  readonly name: string;
  readonly kind: 'service' | 'adapter';
  readonly setting: string;
}

export interface Membership {
  readonly user: string;
  readonly role: string;
}

export interface MembershipPlan {
  readonly joins: readonly Membership[];
  readonly leaves: readonly Membership[];
  /** Those who lose their access, because they may belong to another installation. Each has the role that would give it back. */
  readonly undecided: readonly Membership[];
}

const kindOf = (role: string): RoleKind => role.split('_')[1] as RoleKind;
const isOwn = ({ own }: Server, role: string): boolean => own[kindOf(role)] === role;

/** True if the role belongs to the installation in another database. A copy of that database still grants to it. */
function isTaken({ database, elsewhere }: Role): boolean {
  return database !== undefined && elsewhere.includes(database);
}

/** The roles that this database had before an upgrade or under an earlier name. */
function formerRoles(server: Server): Role[] {
  return server.roles.filter((role) => role.hasRightsHere && !isOwn(server, role.name) && !isTaken(role));
}

/** The roles of a user that give it rights in another installation. */
function foreignRoles(server: Server, user: User): Role[] {
  return server.roles.filter(
    ({ name, elsewhere }) =>
      user.roles.includes(name) && !isOwn(server, name) && kindOf(name) !== 'guest' && elsewhere.length > 0,
  );
}

function isMember(server: Server, user: User): boolean {
  return user.roles.some((role) => isOwn(server, role) && kindOf(role) !== 'guest');
}

/** Returns the databases of the other installations that a user works for, unless it was also given a role of this one. */
export function foreignDatabases(server: Server, user: User): string[] {
  if (isMember(server, user)) return [];
  return [...new Set(foreignRoles(server, user).flatMap(({ elsewhere }) => elsewhere))];
}

/** Returns why these users would connect two installations, or undefined if they wouldn't. */
export function findSharing(server: Server, named: readonly NamedUser[]): string | undefined {
  const namesake = server.roles.find(({ name }) => name === server.own.service)?.elsewhere[0];
  if (server.isNew && namesake !== undefined)
    return `${server.own.service} has rights in the database ${namesake}, which was renamed or copied; bootstrap that one first, or drop it`;
  const former = formerRoles(server);
  for (const { name, setting } of named) {
    const user = server.users.find((each) => each.name === name);
    if (user === undefined || isMember(server, user)) continue;
    const foreign = foreignRoles(server, user).filter((role) => !former.includes(role));
    const [database] = [...foreign.flatMap(({ elsewhere }) => elsewhere), ...user.worksIn];
    if (database !== undefined)
      return `${setting}: the user ${name} belongs to the installation in the database ${database}; put a new user's name into the URL`;
  }
  return undefined;
}

/** Moves this installation's users to its own roles, and keeps the database open to those who belong to no installation. */
export function planMemberships(server: Server, named: readonly NamedUser[]): MembershipPlan {
  const { own, users } = server;
  const claims = [
    ...named.map(({ name, kind }) => ({ user: name, role: own[kind], isCertain: true })),
    ...users.flatMap((user) => claimsOf(server, user)),
  ];
  const certain = claims.filter(({ isCertain }) => isCertain).map(({ user, role }) => ({ user, role }));
  const belongs = (user: User): boolean =>
    isMember(server, user) || certain.some((claim) => claim.user === user.name && claim.role !== own.guest);
  const others = users.filter((user) => !belongs(user));
  const guests = others.filter((user) => server.isOpen && isGuest(user));
  const wanted = [...certain, ...guests.map(({ name }) => ({ user: name, role: own.guest }))];
  const has = ({ user, role }: Membership): boolean =>
    users.some(({ name, roles }) => name === user && roles.includes(role));
  const leaves = [
    ...users
      .filter(belongs)
      .flatMap((user) => rolesToLeave(server, user).map((role) => ({ user: user.name, role }))),
    ...others
      .filter((user) => foreignDatabases(server, user).length > 0)
      .map(({ name }) => ({ user: name, role: own.guest })),
  ];
  const isLeftOut = ({ user }: Membership): boolean => others.some(({ name }) => name === user);
  return {
    joins: distinct(wanted).filter((membership) => !has(membership)),
    leaves: leaves.filter(has),
    undecided: distinct(claims.filter(({ isCertain }) => !isCertain)).filter(isLeftOut),
  };
}

/** A former role's members are certainly this installation's only if the server has no other one. */
function claimsOf(server: Server, user: User): (Membership & { readonly isCertain: boolean })[] {
  const foreign = foreignRoles(server, user);
  if (foreign.some(isTaken)) return [];
  const isAlone = server.roles.every(({ elsewhere }) => elsewhere.length === 0);
  const claims = formerRoles(server)
    .filter(({ name }) => user.roles.includes(name))
    .map(({ name }) => ({ user: user.name, role: server.own[kindOf(name)], isCertain: isAlone }));
  if (!server.isOpen || !user.ownsJournal) return claims;
  // A copy on the same server has journals with the same owner.
  return [
    ...claims,
    { user: user.name, role: server.own.adapter, isCertain: isAlone || !user.ownsElsewhere },
  ];
}

/** Backups, monitoring and poolers: logins that show no sign of working for something else. */
function isGuest(user: User): boolean {
  if (!user.canLogIn || user.ownsJournal || user.roles.some((role) => kindOf(role) !== 'guest')) return false;
  return user.hasBusinessHere || !user.ownsElsewhere;
}

/** A shared role without rights elsewhere keeps its members, who need it again if a dump from before the upgrade is restored. */
function rolesToLeave(server: Server, user: User): string[] {
  const renamed = formerRoles(server).filter(({ name }) => name.includes('_of_'));
  const shared = foreignRoles(server, user).filter((role) => !isTaken(role));
  // A user that existed when another installation was closed may have become its guest.
  const visited = server.roles.filter(
    (role) => kindOf(role.name) === 'guest' && !isOwn(server, role.name) && isTaken(role),
  );
  return [...new Set([...renamed, ...shared, ...visited].map(({ name }) => name))];
}

/** Returns why the processes would lose their access, or undefined if one of their users is known. */
export function findUnknownService(server: Server, { joins, undecided }: MembershipPlan): string | undefined {
  const { service } = server.own;
  const candidates = undecided.filter(({ role }) => role === service).map(({ user }) => user);
  const isKnown =
    joins.some(({ role }) => role === service) || server.users.some(({ roles }) => roles.includes(service));
  if (isKnown || candidates.length === 0) return undefined;
  return (
    `the server has several installations, and the ${nounFor(candidates.length, 'user')} ${candidates.join(', ')} may belong to any of them; ` +
    `run "tekil bootstrap" with the owner in DATABASE_OWNER_URL, and the processes' user in DATABASE_URL`
  );
}

function distinct(memberships: readonly Membership[]): Membership[] {
  return [...new Map(memberships.map(({ user, role }) => [`${user}\0${role}`, { user, role }])).values()];
}
