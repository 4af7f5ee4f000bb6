using System.ComponentModel;

namespace Wetware.Capnp;

/// <summary>A reader of a struct that <see cref="ReaderText"/> can print. Generated code implements it.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IPrintable
{
    /// <summary>Passes the name and the value of each field that is set. The value of a Void field is null.</summary>
    void PrintFields(Action<string, object?> print);
}
