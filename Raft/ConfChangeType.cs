namespace Wetware.Raft;

/// <summary>How one member changes. The first four have etcd/raft's names and numbers.</summary>
public enum ConfChangeType : byte
{
    /// <summary>Adds a voter, or promotes a learner.</summary>
    AddNode = 0,

    /// <summary>Removes a voter or learner.</summary>
    RemoveNode = 1,

    /// <summary>Changes nothing in the configuration. The entry only informs the application about a member.</summary>
    UpdateNode = 2,

    /// <summary>Adds a learner, or demotes a voter.</summary>
    AddLearnerNode = 3,

    /// <summary>Adds a witness: a voter that stores no payloads and never leads. Not part of etcd/raft.</summary>
    AddWitnessNode = 4,
}
