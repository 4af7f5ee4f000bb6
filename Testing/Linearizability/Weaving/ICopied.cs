namespace Wetware.Linearizability.Weaving;

/// <summary>Marks a type of this package whose objects hold the user's values, and so enter a <see cref="Sandbox"/> as copies.</summary>
internal interface ICopied;
