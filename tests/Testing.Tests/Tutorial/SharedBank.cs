namespace Wetware.Testing.Tests.Tutorial;

/// <summary>Loses updates. Its audit takes a moment, as a write to a log does, so that the race also shows on a single busy core.</summary>
internal sealed class SharedBank : Bank
{
    protected override void Audit() => Thread.Sleep(1);
}
