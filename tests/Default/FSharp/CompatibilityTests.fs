/// F# chooses between overloads by other rules than C#. These calls compile against a release: never adapt them.
module Paxtor.FSharp.Tests.CompatibilityTests

open Paxtor
open Xunit

[<Fact>]
let ``A host takes its slots by position and its workers by name`` () =
    let shape (host: PoolHost) = Option.ofNullable host.Slots, host.Workers
    Assert.Equal((Some 2, 1), shape (PoolHost("a", 2)))
    Assert.Equal((None, 3), shape (PoolHost("a", Workers = 3)))
    Assert.Equal((Some 2, 3), shape (PoolHost("a", 2, Workers = 3)))
    Assert.Equal((Some 2, 3), shape (PoolHost("a", Slots = 2, Workers = 3)))

let attach (pool: WorkerPool) =
    pool.AttachAsync "a", pool.AttachAsync(node = "a"), pool.AttachAsync(other = "a")

let name (names: INames) (key: LockKey) spec =
    names.Name(key, spec), names.Name(key, spec, NameRestart.Permanent), names.Name(key, spec, NameOptions())
