using System.ComponentModel;

namespace Wetware.Client;

/// <summary>An <see cref="IReturns{TResult}"/> of any type.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IReturns
{
    /// <summary>Says why a reply is not of the declared type; null if it is.</summary>
    internal string? FindMismatch(object? reply);
}
