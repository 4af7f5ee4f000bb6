using System.ComponentModel;

namespace Wetware.Capnp;

/// <summary>A builder of a list or of Data, which is created with a fixed number of elements.</summary>
/// <typeparam name="TSelf">The implementing type.</typeparam>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IListBuilder<TSelf> : IPointerBuilder<TSelf>
    where TSelf : IListBuilder<TSelf>
{
    /// <summary>
    /// Makes a new list behind a pointer. All elements are zero. The object that the pointer referred to before is cleared.
    /// </summary>
    static abstract TSelf Init(PointerBuilder pointer, int count);
}
