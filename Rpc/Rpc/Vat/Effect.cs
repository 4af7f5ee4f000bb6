namespace Wetware.Rpc.Vat;

/// <summary>An action that is collected under the connection's lock, and that must run after the lock is released.</summary>
/// <param name="Kind">The kind of action.</param>
/// <param name="Subject">The object of the action.</param>
/// <param name="Argument">What the action needs besides its subject, such as the call to deliver or the error to fail with.</param>
internal readonly record struct Effect(EffectKind Kind, object Subject, object? Argument = null);
