namespace Wetware.Client.Serialization;

/// <summary>How a member gets its value when JSON is read.</summary>
internal enum MemberRole
{
    /// <summary>Through a setter of any visibility, or a parameter of the constructor.</summary>
    Settable,

    /// <summary>It has only a getter, so its field is set.</summary>
    Backed,

    /// <summary>Its getter returns a collection whose field is unknown. If the getter keeps that collection, it is filled.</summary>
    Filled,

    /// <summary>It is written, but not read.</summary>
    Computed,

    /// <summary>It is a field without a public property. A snapshot has it, and a message does not.</summary>
    Hidden,

    /// <summary>It is a field that no JSON restores, such as a lock, or the field behind an ignored getter.</summary>
    Transient,
}
