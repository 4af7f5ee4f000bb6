using System.Diagnostics.CodeAnalysis;

namespace Wetware.Client;

/// <summary>Declares the reply type of a machine's command or query, so that its caller needs no cast.</summary>
/// <typeparam name="TResult">The reply type of the contract, or one that derives from it. That of the contract can be <see cref="object"/>.</typeparam>
[SuppressMessage("Design", "CA1040", Justification = "The compiler infers the result of a call from it.")]
public interface IReturns<TResult>;
