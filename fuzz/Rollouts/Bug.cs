namespace Wetware.Fuzz.Rollouts;

/// <summary>The mistakes of a broken <see cref="Build"/>.</summary>
internal enum Bug
{
    None,
    RequiresProperty,
    Throws,
    Hangs,
    RepliesDifferently,
    ForgetsFlush,
    LoadsNothing,
    FailsSwitch,
}
