namespace Wetware.Rpc.Vat;

/// <summary>An action that must run under no lock.</summary>
/// <param name="Kind">The kind of action.</param>
/// <param name="Subject">The object of the action.</param>
/// <param name="Argument">A further argument.</param>
internal readonly record struct Effect(EffectKind Kind, object Subject, object? Argument = null);
