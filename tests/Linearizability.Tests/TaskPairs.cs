using System.Runtime.CompilerServices;

namespace Wetware.Linearizability.Tests;

/// <summary>Makes a type of the base library awaitable from the test's assembly.</summary>
internal static class TaskPairs
{
    public static TaskAwaiter<T[]> GetAwaiter<T>(this (Task<T> First, Task<T> Second) pair) =>
        Task.WhenAll(pair.First, pair.Second).GetAwaiter();
}
