namespace Wetware.Client.Serialization;

/// <summary>How a copy differs from its original. Messages and snapshots each decide which kinds they refuse.</summary>
internal enum LossKind
{
    /// <summary>A field has changed, and a public member shows it.</summary>
    Damage,

    /// <summary>A private field has changed. No public member shows it, but nothing shows that it is a cache either.</summary>
    PrivateField,

    /// <summary>Like <see cref="PrivateField"/>, for a single value that is read-only, and so cannot be a cache.</summary>
    PrivateValue,

    /// <summary>The difference may be intended: the application's converter or callback has made it, or the field is a lock or a handler.</summary>
    Doubt,

    /// <summary>An object has become one of its base class.</summary>
    Subclass,

    /// <summary>Half of a surrogate pair has become a replacement character.</summary>
    Text,

    /// <summary>A collection compares or orders its items in another way.</summary>
    Comparer,

    /// <summary>All data is there, but in other objects: two in the place of one, or a <c>JsonElement</c>, or one of a base class.</summary>
    Identity,
}
