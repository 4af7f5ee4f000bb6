using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Wetware.Linearizability.Weaving;

/// <summary>The compiler gives no line to a <c>lock</c> on a <see cref="Lock"/>, so this looks for it in the source.</summary>
internal static class LockLines
{
    /// <summary>The line of each such lock of a method that is not yet rewritten. Without the source file there are none.</summary>
    public static Dictionary<Instruction, SequencePoint> Of(MethodDefinition method, ILookup<int, SequencePoint> lines)
    {
        var found = new Dictionary<Instruction, SequencePoint>();
        var locks = new List<Instruction>();
        var previous = default(SequencePoint);
        foreach (var instruction in method.Body.Instructions)
        {
            if (lines[instruction.Offset].FirstOrDefault() is { } next)
            {
                // Nested locks have no statement between them, so they are matched from the innermost.
                var numbers = locks.Count == 0 ? [] : Between(previous, next);
                foreach (var (call, number) in Enumerable.Reverse(locks).Zip(Enumerable.Reverse(numbers)))
                {
                    found[call] = new(call, next.Document) { StartLine = number };
                }

                locks.Clear();
                previous = next;
            }

            if (instruction.Operand is MethodReference { Name: nameof(Lock.EnterScope), DeclaringType.Name: nameof(Lock) })
            {
                locks.Add(instruction);
            }
        }

        return found;
    }

    private static int[] Between(SequencePoint? previous, SequencePoint next)
    {
        try
        {
            return
            [
                .. from line in File.ReadLines(next.Document.Url).Index().Take(next.StartLine).Skip((previous?.StartLine ?? 1) - 1)
                where line.Item.TrimStart().Split('(')[0].TrimEnd() == "lock"
                select line.Index + 1,
            ];
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return [];
        }
    }
}
