using System.ComponentModel;

namespace Wetware.Client;

/// <summary>The non-generic base of <see cref="IReturns{TResult}"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IReturns
{
    /// <summary>The declared type.</summary>
    internal Type ReplyType { get; }

    /// <summary>Says why a reply is not of the declared type; null if it is.</summary>
    internal string? FindMismatch(object? reply);
}
