namespace Wetware.Capnp;

/// <summary>A builder of objects behind pointers.</summary>
/// <typeparam name="TSelf">The implementing type.</typeparam>
public interface IPointerBuilder<TSelf>
    where TSelf : IPointerBuilder<TSelf>
{
    /// <summary>
    /// Returns the object behind a pointer for changes in place. For a null pointer, a struct type creates a new struct, and a list type
    /// returns an empty list.
    /// </summary>
    static abstract TSelf Get(PointerBuilder pointer);
}
