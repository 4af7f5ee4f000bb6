namespace Wetware.Capnp;

/// <summary>A typed view of a <see cref="StructBuilder"/>; generated for each struct.</summary>
/// <typeparam name="TSelf">The implementing type.</typeparam>
public interface IStructBuilder<TSelf> : IPointerBuilder<TSelf>
    where TSelf : IStructBuilder<TSelf>
{
    /// <summary>The size of a new struct of this type.</summary>
    static abstract StructSize Size { get; }

    /// <summary>The untyped struct.</summary>
    StructBuilder Raw { get; }

    /// <summary>Views a struct as this type. The struct must be at least as large as <see cref="Size"/>.</summary>
    static abstract TSelf Wrap(StructBuilder raw);
}
