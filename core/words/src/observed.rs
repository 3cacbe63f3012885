//! The words of observed state. Its contract spells them in snake case.

use std::fmt;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::words::words;

words! {
    /// How much of a collection an input reports.
    Coverage {
        /// Everything there is.
        Complete = "complete",
        /// Some of it.
        Partial = "partial",
    }

    /// Whether a submission was known.
    Disposition {
        Accepted = "accepted",
        Replayed = "replayed",
    }

    /// What has become of an input.
    Normalization {
        Pending = "pending",
        Applied = "applied",
        Partial = "partial",
        Failed = "failed",
        Late = "late",
        Superseded = "superseded",
    }

    /// Why an input gave no rows for a collection.
    FailureCode {
        InputNumber = "input_number",
        InputDepth = "input_depth",
        Result = "result",
        Overran = "overran",
        MissingOutput = "missing_output",
        Row = "row",
        Key = "key",
        Type = "type",
        Number = "number",
        Evaluation = "evaluation",
        MissingCoverage = "missing_coverage",
    }

    /// Which limit refused an input.
    InputLimit {
        Readers = "readers",
        Rate = "rate",
        Pending = "pending",
        Bodies = "bodies",
    }

    CollectionStatus {
        NotReported = "not_reported",
        Failed = "failed",
        Available = "available",
        ConfigurationInvalid = "configuration_invalid",
    }

    ResourceStatus {
        Usable = "usable",
        Unusable = "unusable",
    }

    /// The type of a value, or why there is none.
    ValueKind {
        Null = "null",
        Boolean = "boolean",
        Integer = "integer",
        Float = "float",
        String = "string",
        Array = "array",
        Object = "object",
        Missing = "missing",
        Withheld = "withheld",
    }

    /// Whether a vertex and a row belong together.
    MatchState {
        InvalidMatch = "invalid_match",
        EvidenceUnavailable = "evidence_unavailable",
        Ambiguous = "ambiguous",
        DesiredOnly = "desired_only",
        ObservedOnly = "observed_only",
        Matched = "matched",
    }

    /// Why evidence is unavailable.
    MatchReason {
        Collection = "collection",
        Unproven = "unproven",
        Unusable = "unusable",
    }

    ComparisonStatus {
        Equal = "equal",
        Difference = "difference",
        Unknown = "unknown",
    }

    /// Why a comparison is unknown.
    ComparisonReason {
        Stale = "stale",
        Ahead = "ahead",
        MissingDesired = "missing_desired",
        MissingObserved = "missing_observed",
        Withheld = "withheld",
        Type = "type",
    }

    VertexStatus {
        NotMatched = "not_matched",
        Difference = "difference",
        Converged = "converged",
        Unknown = "unknown",
    }

    /// How far a difference is acted on without a person, from least to most.
    #[schemars(rename = "ObservedMode")]
    Mode {
        Observe = "observe",
        Approval = "approval",
        Auto = "auto",
    }

    DecisionState {
        AwaitingApproval = "awaiting_approval",
        Approved = "approved",
        Rejected = "rejected",
        Queued = "queued",
        Possible = "possible",
        Finalized = "finalized",
        ClosedAndRearmed = "closed_and_rearmed",
    }

    /// Why a decision waits.
    #[schemars(rename = "DecisionHold")]
    Hold {
        Paused = "paused",
        Ceiling = "ceiling",
        Evidence = "evidence",
        Competing = "competing",
        Scope = "scope",
        Rollout = "rollout",
        Frozen = "frozen",
        Recovery = "recovery",
        Runner = "runner",
        Reader = "reader",
        Definition = "definition",
    }

    #[schemars(rename = "DecisionApprovalState")]
    ApprovalState {
        None = "none",
        Approved = "approved",
        Automatic = "automatic",
        Invalidated = "invalidated",
    }

    ExecutionStatus {
        NotSent = "not_sent",
        Queued = "queued",
        Possible = "possible",
        Finalized = "finalized",
    }

    /// How a run left its vertex.
    #[schemars(rename = "RunOutcome")]
    Outcome {
        Converged = "converged",
        Diverged = "diverged",
    }

    ScopeClosure {
        NotAsserted = "not_asserted",
        Asserted = "asserted",
    }

    /// What a verification must state for a run to have ended.
    #[schemars(rename = "EndStatement")]
    Statement {
        State = "state",
        Provider = "provider",
        Runner = "runner",
        Root = "root",
        Descendant = "descendant",
        Resumable = "resumable",
    }

    /// What does not hold for an approval, a rejection or a pause.
    #[schemars(rename = "CommandConflict")]
    Conflict {
        Revision = "revision",
        Configuration = "configuration",
        Material = "material",
        Finality = "finality",
        State = "state",
        Evidence = "evidence",
        Paused = "paused",
        Ceiling = "ceiling",
        Definition = "definition",
    }

    /// What taking and starting a run compare.
    RunCheck {
        Terms = "terms",
        Evidence = "evidence",
        Approval = "approval",
        Controls = "controls",
        Scope = "scope",
        Gate = "gate",
        Reader = "reader",
    }

    /// What a runner looks for.
    Take {
        Actions = "actions",
        Reads = "reads",
    }

    /// Why a view cannot be worked out.
    #[schemars(rename = "UnavailableReason")]
    Unavailable {
        Evaluator = "evaluator",
        Clock = "clock",
        Storage = "storage",
        Recovery = "recovery",
    }

    #[schemars(rename = "ObservedStateKind")]
    View {
        Collections = "collections",
        Resources = "resources",
        Differences = "differences",
        Decisions = "decisions",
    }

    /// The rule by which a folder of modules is refused.
    ModuleRule {
        Syntax = "syntax",
        UnknownKey = "unknown-key",
        Role = "role",
        Reference = "reference",
        Normaliser = "normaliser",
        Type = "type",
        Match = "match",
        Comparison = "comparison",
        Finality = "finality",
        Engine = "engine",
        Path = "path",
        Size = "size",
        Secret = "secret",
        Evaluator = "evaluator",
    }
}
