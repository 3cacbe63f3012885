//! The operator's token tool: issue, rotate, revoke and list.
//!
//! No route issues a token. Every change takes the installation FOR SHARE, the service identity
//! FOR UPDATE and the humans it records FOR SHARE, in this order.

mod refusal;

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::act::{ActDraft, Action};
use bronzeward_core::principal::token::{IssueFacts, OwnerStanding, Token, TokenText, issue};
use bronzeward_core::principal::{Actor, Principal, Roles, Subject};
use bronzeward_core::time::DbTime;
use bronzeward_words::id::{EpochId, PrincipalId, TokenId};
use bronzeward_words::rules::{Rule, Rules};
use bronzeward_words::{CallerKind, Role};

use crate::ports::store::{
    AllTokens, Find, Guard, Insert, InsertWith, LatestRolesOf, ListedToken, LockMode, NewHuman,
    NewServiceIdentity, PrincipalBy, Read, RevokedAt, Save, Snapshot, Store, StoreTx, Written,
};
use crate::principal::authenticate::Access;
use crate::rows::PrincipalRow;
use crate::tx::level::{InstallationState, Principals};
use crate::tx::{Abort, ActsTx, Held, Kind, Tx, lock_by, transact};
use crate::world::{Db, World};
pub use refusal::Refusal;

/// A human as the tool is told of one: known already, or by issuer and subject.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Human {
    Identity(PrincipalId),
    Subject { issuer: String, subject: String },
}

/// A service identity as the tool is told of one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Service {
    Identity(PrincipalId),
    Name(String),
}

/// A new service identity and what its token may do.
#[derive(Clone, Debug)]
pub struct NewService {
    pub name: String,
    pub responsible: Human,
    pub roles: Roles,
    pub days: Option<i64>,
}

/// A token as it is printed, once.
#[derive(Debug)]
pub struct Issued {
    pub identity: PrincipalId,
    pub token: TokenText,
    pub expires_at: DbTime,
}

/// The tool, against one database and the deployment's list.
pub struct Tokens<'w, W: World> {
    pub db: &'w Db<W>,
    pub access: &'w Access,
}

impl<W: World> Tokens<'_, W> {
    /// Creates a service identity and issues its first token.
    pub async fn issue(&self, new: &NewService, operator: &Human) -> Result<Issued, Refusal> {
        named(&new.name)?;
        let rules = self.db.rules();
        let (identity, text) = (self.db.mint(), self.text());
        let (created, issued) = (self.db.mint(), self.db.mint());
        let minted = (self.db.mint(), self.db.mint());
        let expires_at = transact(self.db.store(), Kind::Job, async |tx| {
            let (mut tx, installation) = tx.lock_installation(LockMode::Share).await?;
            let responsible = human(&mut tx, minted.0, &new.responsible).await?;
            let operator = human(&mut tx, minted.1, operator).await?;
            let humans = BTreeSet::from([responsible, operator]);
            let (tx, rows) = tx.lock_principals(&shared(&humans)).await?;
            let humans = self.humans(&rows, &humans)?;
            let (mut acts, at) = tx.open().lock_acts(&rules).await?;
            let facts = IssueFacts {
                roles: &new.roles,
                days: new.days,
                owner: OwnerStanding {
                    revoked: false,
                    denied: self.access.denies_service(Some(identity), &new.name),
                },
                humans,
                now: at,
            };
            let expires_at = issue(&rules, &facts).map_err(Refusal::from)?;
            let rows = acts.rows();
            rows.insert(&NewServiceIdentity::of(identity, &new.name, responsible))
                .await?;
            let epoch = installation.epoch;
            let token = token(&text, identity, &new.roles, expires_at, epoch);
            rows.insert_with(&token, &at).await?;
            let act = ActDraft::new(created, Action::SERVICE_IDENTITY_CREATED).on(identity);
            record(&mut acts, act, operator, epoch).await?;
            let act = ActDraft::new(issued, Action::TOKEN_ISSUED)
                .on(identity)
                .on(text.id());
            record(&mut acts, act, operator, epoch).await?;
            acts.done(expires_at)
        })
        .await
        .map_err(Refusal::from)?
        .into_inner();
        Ok(Issued {
            identity,
            token: text,
            expires_at,
        })
    }

    /// Replaces an identity's unrevoked token, expired or not, by a new one. Without roles it
    /// keeps those of the latest.
    pub async fn rotate(
        &self,
        service: &Service,
        roles: Option<&Roles>,
        days: Option<i64>,
        operator: &Human,
    ) -> Result<Issued, Refusal> {
        let rules = self.db.rules();
        let (text, act) = (self.text(), self.db.mint());
        let minted = self.db.mint();
        let (identity, expires_at) = transact(self.db.store(), Kind::Job, async |tx| {
            let (mut tx, installation) = tx.lock_installation(LockMode::Share).await?;
            let operator = human(&mut tx, minted, operator).await?;
            let locked = locked(&rules, tx, service, operator).await?;
            let (mut tx, row) = (locked.tx, locked.service);
            let humans = BTreeSet::from([locked.responsible, operator]);
            let humans = self.humans(&locked.rows, &humans)?;
            let identity = row.principal.id;
            let kept = match roles {
                Some(roles) => Some(roles.clone()),
                None => tx.peek().read(LatestRolesOf(identity)).await?,
            };
            let kept = kept.unwrap_or_default();
            let (mut acts, at) = tx.open().lock_acts(&rules).await?;
            let facts = IssueFacts {
                roles: &kept,
                days,
                owner: self.standing(&row.principal),
                humans,
                now: at,
            };
            let expires_at = issue(&rules, &facts).map_err(Refusal::from)?;
            // The one read under the principal's lock: a rotation replaces no other.
            if let Some(seen) = row.token {
                let _ = acts.rows().save(seen, &Guard::new(), RevokedAt(at)).await?;
            }
            let epoch = installation.epoch;
            let token = token(&text, identity, &kept, expires_at, epoch);
            acts.rows().insert_with(&token, &at).await?;
            let act = ActDraft::new(act, Action::TOKEN_ROTATED)
                .on(identity)
                .on(text.id());
            record(&mut acts, act, operator, epoch).await?;
            acts.done((identity, expires_at))
        })
        .await
        .map_err(Refusal::from)?
        .into_inner();
        Ok(Issued {
            identity,
            token: text,
            expires_at,
        })
    }

    /// Revokes an identity's unrevoked token and leaves the identity as it is. It removes
    /// authority only, so a revoked or listed identity is no reason to refuse, nor is who answers
    /// for it.
    pub async fn revoke(&self, service: &Service, operator: &Human) -> Result<TokenId, Refusal> {
        let rules = self.db.rules();
        let (act, minted) = (self.db.mint(), self.db.mint());
        let revoked = transact(self.db.store(), Kind::Job, async |tx| {
            let (mut tx, installation) = tx.lock_installation(LockMode::Share).await?;
            let operator = human(&mut tx, minted, operator).await?;
            let locked = locked(&rules, tx, service, operator).await?;
            let (tx, row) = (locked.tx, locked.service);
            let by = self.humans(&locked.rows, &BTreeSet::from([operator]))?;
            if by.revoked {
                return Err(Refusal::HumanRevoked.into());
            }
            if !rules.holds(Rule::DeniedSubjects, !by.denied) {
                return Err(Refusal::HumanDenied.into());
            }
            let seen = row.token.ok_or(Refusal::NoToken)?;
            let (mut acts, at) = tx.open().lock_acts(&rules).await?;
            if acts.rows().save(seen, &Guard::new(), RevokedAt(at)).await? == Written::Stale {
                return Err(Refusal::NoToken.into());
            }
            let identity = row.principal.id;
            let act = ActDraft::new(act, Action::TOKEN_REVOKED)
                .on(identity)
                .on(seen);
            record(&mut acts, act, operator, installation.epoch).await?;
            acts.done(seen)
        })
        .await
        .map_err(Refusal::from)?;
        Ok(revoked.into_inner())
    }

    /// Every token ever issued; no secret, and nothing is recorded.
    pub async fn list(&self) -> Result<Vec<ListedToken>, Refusal> {
        let snapshot = self.db.store().snapshot().await;
        let mut snapshot = snapshot.map_err(|_| Refusal::Unavailable)?;
        let tokens = snapshot.find(&AllTokens).await;
        snapshot.close().await;
        tokens.map_err(|_| Refusal::Unavailable)
    }

    fn text(&self) -> TokenText {
        TokenText::issued(self.db.mint(), self.db.secret())
    }

    /// The deny list's word on the identity, its name read from the locked row.
    fn standing(&self, owner: &Principal) -> OwnerStanding {
        let denied = match &owner.subject {
            Subject::Service { name, .. } => self.access.denies_service(Some(owner.id), name),
            Subject::Human { .. } => false,
        };
        OwnerStanding {
            revoked: owner.revoked_at.is_some(),
            denied,
        }
    }

    /// Whether one of the humans is revoked or denied; each of them must be there and be one.
    fn humans(
        &self,
        rows: &[Held<PrincipalRow>],
        humans: &BTreeSet<PrincipalId>,
    ) -> Result<OwnerStanding, Abort<Refusal>> {
        let mut standing = OwnerStanding {
            revoked: false,
            denied: false,
        };
        for id in humans {
            let mut found = rows.iter().map(|row| &row.principal);
            let found = found.find(|row| row.id == *id);
            let Some(Principal {
                subject: Subject::Human { issuer, subject },
                revoked_at,
                ..
            }) = found
            else {
                return Err(Refusal::UnknownHuman.into());
            };
            standing.revoked |= revoked_at.is_some();
            standing.denied |= self.access.denies_human(issuer, subject);
        }
        Ok(standing)
    }
}

fn named(name: &str) -> Result<(), Refusal> {
    let printable = name.chars().all(|c| !c.is_control() && !c.is_whitespace());
    match printable && (1..=128).contains(&name.len()) {
        true => Ok(()),
        false => Err(Refusal::Name),
    }
}

fn token(
    text: &TokenText,
    owner: PrincipalId,
    roles: &Roles,
    expires_at: DbTime,
    epoch: EpochId,
) -> Token {
    Token {
        id: text.id(),
        owner,
        digest: text.digest(),
        roles: roles.clone(),
        expires_at,
        epoch,
        revoked_at: None,
    }
}

/// A human's row; one that never signed in is made under `minted`.
async fn human<T: StoreTx>(
    tx: &mut Tx<T, InstallationState>,
    minted: PrincipalId,
    named: &Human,
) -> Result<PrincipalId, Abort<Refusal>> {
    match named {
        Human::Identity(id) => Ok(*id),
        Human::Subject { issuer, subject } => {
            tx.peek()
                .insert(&NewHuman::of(minted, issuer, subject))
                .await?;
            let row = tx.peek().read(PrincipalBy::human(issuer, subject)).await?;
            Ok(row.ok_or(Refusal::UnknownHuman)?.id)
        }
    }
}

fn shared(humans: &BTreeSet<PrincipalId>) -> BTreeMap<PrincipalId, Option<LockMode>> {
    humans
        .iter()
        .map(|id| (*id, Some(LockMode::Share)))
        .collect()
}

/// A service identity FOR UPDATE, with who answers for it and the operator FOR SHARE.
struct Locked<T> {
    tx: Tx<T, Principals>,
    service: PrincipalRow,
    responsible: PrincipalId,
    rows: Vec<Held<PrincipalRow>>,
}

/// Locks the service identity and its humans in id order.
async fn locked<T: StoreTx, R: Rules>(
    rules: &R,
    mut tx: Tx<T, InstallationState>,
    service: &Service,
    operator: PrincipalId,
) -> Result<Locked<T>, Abort<Refusal>> {
    let found = match service {
        Service::Identity(id) => tx.peek().read(PrincipalBy::Id(*id)).await?,
        Service::Name(name) => {
            tx.peek()
                .read(PrincipalBy::Service(name.to_owned()))
                .await?
        }
    };
    let Some(Principal {
        id,
        subject: Subject::Service { responsible, .. },
        ..
    }) = found
    else {
        return Err(Refusal::UnknownService.into());
    };
    let humans = BTreeSet::from([responsible, operator]);
    let mut principals = shared(&humans);
    principals.insert(
        id,
        lock_by(rules, Rule::TokenPrincipalLock, LockMode::Update),
    );
    let (tx, mut rows) = tx.lock_principals(&principals).await?;
    let own = rows.iter().position(|row| row.principal.id == id);
    let own = own.ok_or(Refusal::UnknownService)?;
    Ok(Locked {
        tx,
        service: rows.swap_remove(own).into_row(),
        responsible,
        rows,
    })
}

/// An act of the tool: by the operator, under no role and no request.
async fn record<T: StoreTx>(
    acts: &mut ActsTx<T>,
    act: ActDraft,
    operator: PrincipalId,
    epoch: EpochId,
) -> Result<(), Abort<Refusal>> {
    let at = acts.at();
    // Stored without a role, since no request carries it.
    let actor = Actor {
        principal: operator,
        role: Role::Viewer,
        kind: CallerKind::Human,
    };
    let entry = act.by(actor, None, None, epoch);
    acts.rows().insert_with(&entry, &at).await?;
    Ok(())
}

#[cfg(test)]
mod tests;
