using Wetware.Core;

namespace Wetware.Fuzz.Log;

/// <summary>Random choices of the trials.</summary>
internal static class Choices
{
    public static T Pick<T>(this ref Prng random, params ReadOnlySpan<T> items) => items[random.Between(0, items.Length - 1)];

    public static byte[] Bytes(this ref Prng random, int count) => Logs.Payload(0, random.Next(), count);
}
