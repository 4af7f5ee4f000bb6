namespace Wetware.Queue.Messages;

/// <summary>What an expired lease means for a message. Only <see cref="None"/> occurs at level 1.</summary>
internal enum LeaseMark
{
    /// <summary>It is not leased, or its consumer has not said what else it holds. An expiry counts as an attempt.</summary>
    None = 0,

    /// <summary>Its consumer can hold others. An expiry is no attempt, and makes it a suspect.</summary>
    Shared = 1,

    /// <summary>Its consumer holds no other. An expiry counts, and makes it a suspect.</summary>
    Only = 2,

    /// <summary>A lease has expired, so it may have killed its consumer. It is leased alone, and each expiry counts.</summary>
    Suspect = 3,
}
