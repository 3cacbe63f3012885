//! Puts the rows that every case begins with into a store.

use super::*;

/// Three of each: humans, machines with an observation, drafts, claims under keys 1 to 3,
/// publications of the drafts; a service identity (4) with a token; two clusters.
pub async fn furnish<T: StoreTx>(tx: &mut T) -> Result<(), StoreError> {
    for number in 1..=STANDING {
        let subject = format!("human-{number}");
        tx.insert(&NewHuman::of(id(number), "https://issuer", &subject))
            .await?;
    }
    tx.insert(&NewServiceIdentity::of(id(4), "service", id(1)))
        .await?;
    tx.insert_with(&token(1, 4), &PAST).await?;
    tx.insert_with(&cluster(1, 'A'), &PAST).await?;
    tx.insert_with(&cluster(2, 'B'), &PAST).await?;
    for number in 1..=STANDING {
        tx.insert_with(&machine(number, number), &PAST).await?;
        let observed = observation(number);
        tx.insert(&vec![observed.started.clone()]).await?;
        tx.insert(&vec![observed]).await?;
        tx.insert_with(&draft(number, 1), &PAST).await?;
        tx.insert(&claim(number, number, number)).await?;
        tx.insert(&job(number, number, 1).row(PAST)).await?;
        tx.insert(&profile(number)).await?;
        tx.insert_with(&vec![new_head(number, number)], &PAST)
            .await?;
    }
    Ok(())
}

/// Bare plans, one a machine, for PostgreSQL: a superuser's session, no foreign key checked.
pub fn plans() -> String {
    let mut sql = String::from("SET session_replication_role = replica;");
    for number in 1..=STANDING {
        for (plan, machine) in [(number, number), (number + 10, number)] {
            sql += &format!(
                "INSERT INTO plan (id, cluster_id, machine_id, release_id, kind,
                     configuration_digest, contract, machinery_version, machinery_checksum,
                     kubernetes_version, key_name, key_version, key_created, smbios_uuid,
                     talos_cluster_id, import_base_revision_id, route, max_observation_age_s,
                     check_validity_s, evidence, timeline_revision, principal_id, role, epoch,
                     act_id, created_at, expires_at)
                 VALUES ('{plan}', '{cluster}', '{machine}', '{release}', 'adopt',
                     sha256(''), 'v1.13', 'v', 'c', 'k', 'key', 1, 't', 'u', 't', '{base}', 'r',
                     60, 60, '{{}}', 1, '{who}', 'author', '{epoch}', '{act}', now(),
                     now() + interval '1 hour');
                 INSERT INTO plan_state (plan_id, state) VALUES ('{plan}', 'proposed');",
                plan = PlanId::from_bits(u128::from(plan)),
                cluster = ClusterId::from_bits(1),
                machine = MachineId::from_bits(u128::from(machine)),
                release = ReleaseId::from_bits(1),
                base = ImportBaseRevisionId::from_bits(1),
                who = PrincipalId::from_bits(1),
                epoch = epoch(),
                act = ActId::from_bits(1),
            );
        }
    }
    sql
}
