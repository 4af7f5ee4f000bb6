using System.Runtime.InteropServices;
using FsCheck.Fluent;
using Wetware.Core;
using Wetware.Linearizability;
using Wetware.Testing;

namespace Wetware.Fuzz.Raft;

/// <summary>
/// Money is conserved through crashes, partitions, snapshots, member changes and a version switch, and all balances are linearizable. The
/// scenario uses only the public API.
/// </summary>
internal static class LedgerScenario
{
    public static SimulationSummary Run(SimulatorOptions options)
    {
        // Clients do not see the switch to version 2, which charges a fee, so any transfer may be the first with a fee.
        var opening = Enumerable.Repeat(LedgerMachine.Opening, LedgerMachine.Accounts).ToArray();
        var model = Model.Nondeterministic((Balances: opening, Fee: 0), ((int[] Balances, int Fee) state, Transfer call) =>
            Enumerable.Range(state.Fee, 2 - state.Fee).Select(fee => Step(state.Balances, call == Transfer.Audit ? state.Fee : fee, call))
        ) with
        {
            IsReadOnly = static call => call == Transfer.Audit,
        };
        var account = Gen.Choose(0, LedgerMachine.Accounts - 1);
        var transfers =
            from source in account
            from target in account
            from amount in Gen.Choose(1, 15)
            select new Transfer(source, target, amount);
        var machine = new SimulatedMachine<Transfer, int[]>(
            new("ledger", static () => new LedgerMachine()) { Version = 2 },
            static call => [(byte)call.From, (byte)call.To, (byte)call.Amount],
            static (_, reply) => MemoryMarshal.Cast<byte, int>(reply).ToArray()
        )
        {
            FirstVersion = 1,
            Rejected = static (_, _) => [],
            Invariant = static one =>
                Invariant.Check(((LedgerMachine)one).Total == LedgerMachine.Accounts * LedgerMachine.Opening, "money is conserved"),
        };
        var calls = Gen.Frequency((2, transfers), (1, Gen.Constant(Transfer.Audit))).ToArbitrary();
        return model.Simulate(calls, machine, options);
    }

    private static ((int[] Balances, int Fee) State, int[] Output) Step(int[] balances, int fee, Transfer call)
    {
        if (call == Transfer.Audit || balances[call.From] < call.Amount + fee)
        {
            return ((balances, fee), call == Transfer.Audit ? balances : []);
        }

        int[] next = [.. balances];
        next[call.From] -= call.Amount + fee;
        next[call.To] += call.Amount;
        next[0] += fee;
        return ((next, fee), next);
    }

    private sealed record Transfer(int From, int To, int Amount)
    {
        /// <summary>Reads all balances.</summary>
        public static readonly Transfer Audit = new(0, 0, 0);
    }
}
