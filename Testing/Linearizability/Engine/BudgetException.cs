namespace Wetware.Linearizability.Engine;

/// <summary>
/// Aborts a computation whose <see cref="Budget"/> is used up. It becomes the verdict undecided, and never reaches a user.
/// </summary>
internal sealed class BudgetException : Exception;
