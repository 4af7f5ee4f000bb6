namespace Wetware.Client.Serialization.Messages;

/// <summary>What some <see cref="MessageContracts"/> are for.</summary>
internal enum ContractUse
{
    /// <summary>They know only the listed subclasses, and have the <see cref="WriteGuards"/>.</summary>
    Write,

    /// <summary>They also know the unlisted subclasses that earlier releases have written.</summary>
    Read,

    /// <summary>They write and read exactly as release 0.9 does.</summary>
    Level10,
}
