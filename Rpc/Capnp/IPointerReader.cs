namespace Wetware.Capnp;

/// <summary>A reader of objects behind pointers: structs, lists, text, data, capabilities, and the untyped pointer.</summary>
/// <typeparam name="TSelf">The implementing type.</typeparam>
public interface IPointerReader<TSelf>
    where TSelf : IPointerReader<TSelf>
{
    /// <summary>Follows a pointer. A null pointer reads as the empty value of the type.</summary>
    /// <exception cref="DecodeException">The pointer is malformed or refers to another type.</exception>
    static abstract TSelf Read(PointerReader pointer);
}
